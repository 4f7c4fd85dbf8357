// The service worker: it keeps the page for use without a network. The build writes VERSION and FILES above.
// A new version waits until the user switches to it, so that an open page never loads files of another version.
/* global VERSION, FILES */
const { scope } = self.registration;
// Other folders of the same host may have their own copy of the page.
const PREFIX = `rqchart ${scope} `;
const NAME = PREFIX + VERSION;

self.addEventListener("install", (event) => {
  // Files in assets/ have a hash in their name and never change, so they may come from the browser's cache.
  const requests = FILES.map((file) => new Request(file, { cache: file.startsWith("assets/") ? "default" : "reload" }));
  event.waitUntil(caches.open(NAME).then((cache) => cache.addAll(requests)));
});

async function deleteOldVersions() {
  // Other tabs may still need files of an earlier version. The next version deletes them.
  const tabs = await self.clients.matchAll({ includeUncontrolled: true });
  const names = tabs.length > 1 ? [] : await caches.keys();
  await Promise.all(names.filter((name) => name.startsWith(PREFIX) && name !== NAME).map((name) => caches.delete(name)));
  await self.clients.claim();
}
self.addEventListener("activate", (event) => event.waitUntil(deleteOldVersions()));

self.addEventListener("message", (event) => {
  if (event.data === "take over") self.skipWaiting();
});

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const url = new URL(request.url);
  if (request.method !== "GET" || url.origin !== self.location.origin) return;
  const answer = async () => {
    const cache = await caches.open(NAME);
    // The host can replace its chart without a new version of the page.
    if (url.href === `${scope}chart.tgz` || url.href === `${scope}site.json`) {
      const fresh = await fetch(request, { signal: AbortSignal.timeout(5000) }).catch(() => null);
      if (fresh?.ok) await cache.put(request, fresh).catch(() => null);
    }
    const isPage = [scope, `${scope}index.html`].includes(url.origin + url.pathname);
    const kept = await cache.match(isPage ? "./" : request, { ignoreSearch: true });
    return kept ?? (await caches.match(request)) ?? fetch(request);
  };
  event.respondWith(answer());
});
