/** The HTTP errors of authentication and authorisation, with their statuses and texts. */
export const ACCESS_REFUSALS = {
  SIGN_IN_NEEDED: {
    status: 401,
    message: { en: 'You are not signed in', zh: '您尚未登录' },
    why: { en: 'You have not signed in yet, or your session ended.', zh: '尚未登录，或会话已结束。' },
    remedy: {
      en: 'Sign in to the console, or send POST /api/v1/session and keep the cookie that it returns.',
      zh: '请在控制台页面登录，或发送 POST /api/v1/session 并保留其 cookie。',
    },
  },
  SIGN_IN_REFUSED: {
    status: 401,
    message: { en: 'Name or password is wrong', zh: '用户名或密码错误' },
    why: { en: 'There is no user with this name and password.', zh: '不存在使用该用户名和密码的用户。' },
    remedy: {
      en: 'Try again, or ask an admin to set a new password with `etcd-ops ui-user password`.',
      zh: '请重试，或请管理员用 `etcd-ops ui-user password` 设置新密码。',
    },
  },
  TOO_MANY_SIGN_INS: {
    status: 429,
    message: { en: 'Too many attempts to sign in', zh: '登录尝试次数过多' },
    why: {
      en: 'Sign-in attempts are limited per user and per IP address.',
      zh: '每个用户和每个 IP 地址的尝试次数有限。',
    },
    remedy: { en: 'Wait a few minutes, then try again.', zh: '请等待几分钟后重试。' },
  },
  TLS_NEEDED: {
    status: 403,
    message: { en: 'Signing in needs HTTPS', zh: '登录需要使用 HTTPS' },
    why: {
      en: 'The connection is not encrypted, so others could read the password.',
      zh: '连接未加密，他人可能读取密码。',
    },
    remedy: {
      en: 'Open the https:// address. If you are an admin, set `tls` in the access file. If a proxy terminates TLS, list that proxy under `proxies` instead.',
      zh: '请打开 https 地址。管理员：请设置 `tls`，或在 `proxies` 中填写终止 TLS 的代理。',
    },
  },
  TOO_MANY_GROUPS: {
    status: 403,
    message: { en: 'The sign-in provider did not send your groups', zh: '登录服务未提供您所属的组' },
    why: {
      en: 'You belong to too many groups for the sign-in provider to list them in its token. The console therefore cannot determine your role.',
      zh: '您所属的组超过了令牌可容纳的数量，因此无法确定您的角色。',
    },
    remedy: {
      en: 'An admin must configure the sign-in provider to send only the groups that are assigned to this application. Alternatively, the admin can use app roles with `groupsClaim: roles`.',
      zh: '管理员：请让登录服务仅发送分配给此应用的组，或通过 `groupsClaim: roles` 按应用角色授权。',
    },
  },
  PROVIDER_FAILED: {
    status: 502,
    message: { en: 'The sign-in provider did not confirm who you are', zh: '登录服务未能确认您的身份' },
    why: {
      en: 'The sign-in provider did not respond, rejected the sign-in, or sent a response for a different or expired sign-in attempt.',
      zh: '该服务未响应、已拒绝，或其响应属于另一次或已过期的登录。',
    },
    remedy: {
      en: 'Try to sign in again. An admin can find the cause in the log of the console server.',
      zh: '请重试。管理员：原因见本服务的日志。',
    },
  },
  CROSS_SITE: {
    status: 403,
    message: { en: 'This request does not come from the console', zh: '该请求并非来自控制台' },
    why: {
      en: 'The request was refused, because it was sent by a web page on another site (origin).',
      zh: '请求由其他来源（origin）的页面发出。',
    },
    remedy: {
      en: 'Open the address of the console directly. If a proxy changes the Host header, an admin must list that proxy under `proxies` in the access file.',
      zh: '请直接打开控制台。管理员：若代理修改了 Host 请求头，请在 `proxies` 中填写该代理。',
    },
  },
  NOT_ALLOWED: {
    status: 403,
    message: { en: 'Your role does not allow this action', zh: '您的角色无权执行此操作' },
    why: {
      en: 'This request needs a permission that you do not have for this cluster.',
      zh: '该请求所需的权限未授予您（针对此集群）。',
    },
    remedy: {
      en: 'Ask an admin of this console for a role that has the missing permission.',
      zh: '请联系本控制台的管理员授予相应角色。',
    },
  },
  CLUSTER_HIDDEN: {
    status: 403,
    message: { en: 'You have no access to this cluster', zh: '您无权访问此集群' },
    why: {
      en: 'Your role applies only to clusters with certain labels. This cluster has other labels, or does not exist.',
      zh: '您的角色仅适用于带有特定标签的集群。此集群的标签不符，或者并不存在。',
    },
    remedy: {
      en: 'Choose a cluster from the list, or ask an admin of this console for access.',
      zh: '请在列表中选择集群，或联系本控制台的管理员授予访问权限。',
    },
  },
  VALUES_HIDDEN: {
    status: 403,
    message: { en: 'Your role can see key names, but not values', zh: '您的角色只能查看名称，不能查看 value' },
    why: {
      en: 'Reading values requires the reader role for this cluster.',
      zh: '查看 value 需要此集群的 reader 角色。',
    },
    remedy: { en: 'Ask an admin of this console for the reader role.', zh: '本控制台的管理员可以授予该角色。' },
  },
  SECRET_HIDDEN: {
    status: 403,
    message: { en: 'Your role cannot read the values of Secrets', zh: '您的角色无权查看 Secret 的值' },
    why: { en: 'Reading Secrets requires a separate permission.', zh: '查看 Secret 的值需要单独的权限。' },
    remedy: {
      en: 'Ask an admin of this console for a role that has the `secrets` permission.',
      zh: '请联系本控制台的管理员授予带有 `secrets` 的角色。',
    },
  },
} as const;
