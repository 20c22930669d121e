/** Refusals about who may use the console. */
export const ACCESS_REFUSALS = {
  SIGN_IN_NEEDED: {
    status: 401,
    en: {
      message: 'You are not signed in',
      why: 'You have not signed in yet, or your session ended.',
      remedy: 'Sign in on the page of this console, or send POST /api/v1/session and keep its cookie.',
    },
    zh: {
      message: '您尚未登录',
      why: '尚未登录，或会话已结束。',
      remedy: '请在控制台页面登录，或发送 POST /api/v1/session 并保留其 cookie。',
    },
  },
  SIGN_IN_REFUSED: {
    status: 401,
    en: {
      message: 'Name or password is wrong',
      why: 'There is no user with this name and password.',
      remedy: 'Try again, or ask an admin to set a new password with `etcd-ops ui-user password`.',
    },
    zh: {
      message: '用户名或密码错误',
      why: '不存在使用该用户名和密码的用户。',
      remedy: '请重试，或请管理员用 `etcd-ops ui-user password` 设置新密码。',
    },
  },
  TOO_MANY_SIGN_INS: {
    status: 429,
    en: {
      message: 'Too many attempts to sign in',
      why: 'Attempts are limited for each user and each address.',
      remedy: 'Wait some minutes, then try again.',
    },
    zh: { message: '登录尝试次数过多', why: '每个用户和每个地址的尝试次数有限。', remedy: '请等待几分钟后重试。' },
  },
  TLS_NEEDED: {
    status: 403,
    en: {
      message: 'Signing in needs HTTPS',
      why: 'The connection is not encrypted, so others could read the password.',
      remedy: 'Open the https address. Admins: set `tls`, or name the proxy that ends TLS in `proxies`.',
    },
    zh: {
      message: '登录需要使用 HTTPS',
      why: '连接未加密，他人可能读取密码。',
      remedy: '请打开 https 地址。管理员：请设置 `tls`，或在 `proxies` 中填写终止 TLS 的代理。',
    },
  },
  TOO_MANY_GROUPS: {
    status: 403,
    en: {
      message: 'The sign-in provider did not say which groups you are in',
      why: 'You are in more groups than it puts into a token, so your role is unknown.',
      remedy:
        'Admins: have the provider send only the groups that are assigned to this application, or grant by app roles with `groupsClaim: roles`.',
    },
    zh: {
      message: '登录服务未提供您所属的组',
      why: '您所属的组超过了令牌可容纳的数量，因此无法确定您的角色。',
      remedy: '管理员：请让登录服务仅发送分配给此应用的组，或通过 `groupsClaim: roles` 按应用角色授权。',
    },
  },
  PROVIDER_FAILED: {
    status: 502,
    en: {
      message: 'The sign-in provider did not confirm who you are',
      why: 'It did not answer, refused, or its answer belongs to another or older attempt.',
      remedy: 'Try again. Admins: the log of this server has the cause.',
    },
    zh: {
      message: '登录服务未能确认您的身份',
      why: '该服务未响应、已拒绝，或其响应属于另一次或已过期的登录。',
      remedy: '请重试。管理员：原因见本服务的日志。',
    },
  },
  CROSS_SITE: {
    status: 403,
    en: {
      message: 'This request does not come from the console',
      why: 'A page of another address sent it.',
      remedy: 'Open the console itself. Admins: if a proxy changes the Host header, name it in `proxies`.',
    },
    zh: {
      message: '该请求并非来自控制台',
      why: '请求由其他地址的页面发出。',
      remedy: '请直接打开控制台。管理员：若代理修改了 Host 请求头，请在 `proxies` 中填写该代理。',
    },
  },
  NOT_ALLOWED: {
    status: 403,
    en: {
      message: 'Your role does not include this',
      why: 'This request needs a right that you do not have for this cluster.',
      remedy: 'Ask an admin of this console for a role with this right.',
    },
    zh: {
      message: '您的角色无权执行此操作',
      why: '该请求所需的权限未授予您（针对此集群）。',
      remedy: '请联系本控制台的管理员授予相应角色。',
    },
  },
  VALUES_HIDDEN: {
    status: 403,
    en: {
      message: 'Your role shows names, not values',
      why: 'Values need the role reader for this cluster.',
      remedy: 'An admin of this console can give it to you.',
    },
    zh: {
      message: '您的角色只能查看名称，不能查看 value',
      why: '查看 value 需要此集群的 reader 角色。',
      remedy: '本控制台的管理员可以授予该角色。',
    },
  },
  SECRET_HIDDEN: {
    status: 403,
    en: {
      message: 'Your role does not show values of Secrets',
      why: 'Values of Secrets need a right of their own.',
      remedy: 'Ask an admin of this console for a role with `secrets`.',
    },
    zh: {
      message: '您的角色无权查看 Secret 的值',
      why: '查看 Secret 的值需要单独的权限。',
      remedy: '请联系本控制台的管理员授予带有 `secrets` 的角色。',
    },
  },
} as const;
