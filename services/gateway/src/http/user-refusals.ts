/** The HTTP errors of changes to etcd's users and roles. */
export const USER_REFUSALS = {
  NAME_TAKEN: {
    status: 409,
    message: { en: 'This name already exists', zh: '该名称已存在' },
    why: {
      en: 'etcd already has a user or role with this name, so nothing was changed.',
      zh: 'etcd 中已有同名的用户或角色，因此未做任何更改。',
    },
    remedy: {
      en: 'Choose another name, or change the existing user or role.',
      zh: '请换一个名称，或修改现有的用户或角色。',
    },
  },
  NAME_UNKNOWN: {
    status: 409,
    message: { en: 'This user, role or permission does not exist', zh: '该用户、角色或权限不存在' },
    why: {
      en: 'The name is misspelled, or another client has removed it. Nothing was changed.',
      zh: '名称有误，或已被其他客户端移除。未做任何更改。',
    },
    remedy: { en: 'Check the current users and roles.', zh: '请核对当前的用户与角色。' },
  },
  ROOT_NEEDED: {
    status: 409,
    message: { en: 'etcd needs the user root with the role root', zh: 'etcd 需要拥有 root 角色的 root 用户' },
    why: {
      en: 'Neither can be removed while authentication is enabled.',
      zh: '启用认证期间，两者都不能移除。',
    },
    remedy: { en: 'To lock others out, set a new password for root.', zh: '要阻止他人使用，请为 root 设置新密码。' },
  },
  ALL_KEYS_UNCONFIRMED: {
    status: 400,
    message: { en: 'This permission would cover all keys', zh: '此权限将涵盖全部 key' },
    why: {
      en: 'An empty prefix selects every key. Nothing was granted.',
      zh: '空前缀会选中所有 key。未授予任何权限。',
    },
    remedy: {
      en: 'Name a prefix, or confirm with `"allKeys":true`.',
      zh: '请指定前缀，或用 `"allKeys":true` 确认。',
    },
  },
} as const;
