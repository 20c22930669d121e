import type { Right } from '@etcd-ops/http-api';
import { textsHook } from '../base/preferences.ts';

/** The lowest role that has each permission. */
const ROLES: Readonly<Record<Right, string>> = {
  see: 'viewer',
  read: 'reader',
  'read-secrets': 'admin',
  operate: 'operator',
  write: 'operator',
  admin: 'admin',
};

const EN = {
  signIn: 'Sign in',
  signInWhy: 'Sign in to see the clusters of this console.',
  user: 'User',
  password: 'Password',
  signInWith: (provider: string) => `Sign in with ${provider}`,
  signedOut: 'You are signed out',
  signedOutWhy: 'The etcd values that you viewed are no longer stored in this browser.',
  sessionOver: 'Your session has ended',
  sessionOverWhy: 'Sign in to continue. The page is hidden until then, and keeps everything that you typed.',
  newTabWhy: 'The sign-in opens in a new tab. Return to this tab afterwards.',
  linkOver: 'This browser no longer has access',
  linkOverWhy:
    'The console was restarted, or the browser lost its cookie. Open a new console link, then return to this tab.',
  noRole: 'You have no role yet',
  noRoleWhy: (user: string) => `You are signed in as ${user}, but you have no access to any cluster.`,
  noRoleRemedy: 'Ask an admin of this console for a role.',
  noClusterMatches: 'No cluster matches your role',
  noClusterMatchesWhy: 'Your role applies only to clusters with certain labels, and no cluster has these labels.',
  clusterHidden: (cluster: string) => `You have no access to ${cluster}`,
  clusterHiddenWhy:
    'Your role applies only to clusters with certain labels. This cluster has other labels, or does not exist.',
  askForAccess: 'Ask an admin of this console for access.',
  yourClusters: 'Show your clusters',
  notInRole: (right: Right) =>
    `This action requires the ${ROLES[right]} role${right === 'read-secrets' ? ', or another role with permission to read Secrets' : ''}. Ask an admin of this console.`,
  account: (user: string) => `Account: ${user}`,
  until: (time: string) => `You will be signed out at ${time} at the latest.`,
  signOut: 'Sign out',
  signOutEverywhere: 'Sign out on all devices',
};

const ZH: typeof EN = {
  signIn: '登录',
  signInWhy: '登录后即可查看本控制台的集群。',
  user: '用户名',
  password: '密码',
  signInWith: (provider) => `使用 ${provider} 登录`,
  signedOut: '您已退出登录',
  signedOutWhy: '此浏览器未保留您查看过的任何 value。',
  sessionOver: '会话已结束',
  sessionOverWhy: '请登录以继续。登录前页面保持隐藏，已输入的内容不会丢失。',
  newTabWhy: '将打开新标签页，完成后请返回此处。',
  linkOver: '此浏览器已无访问权限',
  linkOverWhy: '控制台已重新启动，或浏览器丢失了 cookie。请打开控制台的新链接，然后返回此处。',
  noRole: '您尚无角色',
  noRoleWhy: (user) => `您已以 ${user} 身份登录，但没有可访问的集群。`,
  noRoleRemedy: '请联系本控制台的管理员授予角色。',
  noClusterMatches: '没有与您的角色匹配的集群',
  noClusterMatchesWhy: '您的角色仅适用于带有特定标签的集群，但目前没有集群带有这些标签。',
  clusterHidden: (cluster) => `您无权访问 ${cluster}`,
  clusterHiddenWhy: '您的角色仅适用于带有特定标签的集群。此集群的标签不符，或者并不存在。',
  askForAccess: '请联系本控制台的管理员授予访问权限。',
  yourClusters: '查看您的集群',
  notInRole: (right) =>
    `此操作需要 ${ROLES[right]} 角色${right === 'read-secrets' ? '，或带有 Secret 权限的其他角色' : ''}。请联系本控制台的管理员。`,
  account: (user) => `账户：${user}`,
  until: (time) => `登录状态最长保持至 ${time}。`,
  signOut: '退出登录',
  signOutEverywhere: '在所有设备上退出登录',
};

export const useAccessTexts = textsHook({ en: EN, zh: ZH });
