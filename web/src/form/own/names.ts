// The keys that charts use for the values that most visitors change.

export const isTagPath = (path: string): boolean => /image\/(tag|version)$|imageTag$|^\/custom\/tag$/i.test(path);
export const isHostKey = (key: string): boolean => /(^host|Host)(s|names?|Names?)?$|(^domain|Domain)(s|Name)?$|^fqdn$/.test(key);
