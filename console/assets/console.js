// @ts-check
// The console works without this script, except for passkeys. It looks for:
//   id and data-live    a part that is replaced when the page is fetched again: every few seconds if the page has the button #pause
//   form data-filter    fetches the page again while somebody types
//   data-copy="ID"      a hidden button that copies the text of that element
//   data-print          a hidden button that prints; a link to #print presses it
//   data-passkey="JSON" a button that has a passkey made or shown before its form is sent
//   data-tick-all="NAME" a hidden box that ticks or unticks all boxes of that name in its form
//   data-counts         a button whose count and sum follow the ticked rows of its form, which may have data-price and data-currency
//   data-calendar       a hidden button that picks a day for the input before it
//   #ending             the warning that the login ends in data-seconds

const refreshMs = 5000;
const typingMs = 250;
const warningMs = 5 * 60 * 1000;

/** @type {{createHTML(text: string): string}} Only pages of this server pass through it. */
const ownPages = /** @type {any} */ (window).trustedTypes?.createPolicy("console", { createHTML: String }) ?? { createHTML: String };

/** @param {string} selector @param {ParentNode} within @returns {HTMLElement[]} */
const all = (selector, within = document) => Array.from(within.querySelectorAll(selector));

/** @param {string} text what went wrong, "" if nothing any more */
function complain(text) {
  const notice = document.getElementById("trouble");
  if (notice && notice.textContent !== text) Object.assign(notice, { textContent: text, hidden: !text });
}

/** @param {ParentNode} page */
function reveal(page) {
  for (const element of all("[data-copy], [data-print], [data-passkey], [data-scripted]", page)) element.hidden = false;
}

/** Replaces a part, and keeps what is unfolded and where the focus is. @param {HTMLElement} old @param {HTMLElement} fresh */
function replace(old, fresh) {
  const folds = all("details", old);
  all("details", fresh).forEach((fold, i) => fold.toggleAttribute("open", folds[i]?.hasAttribute("open") ?? false));
  const active = /** @type {HTMLElement} */ (document.activeElement);
  if (old.isEqualNode(fresh) || (old.contains(active) && active.matches("input, select, textarea"))) return;
  const focusable = "a, button, summary, [tabindex]";
  const place = all(focusable, old).indexOf(active);
  old.replaceWith(fresh);
  if (place < 0) return;
  const candidates = all(focusable, fresh);
  const same = [candidates[place], ...candidates].find((element) => element?.isEqualNode(active));
  (same ?? candidates[place] ?? candidates.at(-1))?.focus({ preventScroll: true });
}

/** Fetches a page, which does not count as being at work. @param {string} address @param {AbortSignal} signal */
async function fetchPage(address, signal) {
  const response = await fetch(address, { signal, headers: { "Console-Refresh": "1" } });
  const page = new DOMParser().parseFromString(ownPages.createHTML(await response.text()), "text/html");
  reveal(page);
  return { page, isLoggedIn: !page.body.classList.contains("bare") };
}

let refreshing = new AbortController();

/** @param {string} address */
async function refresh(address) {
  refreshing.abort();
  const { signal } = (refreshing = new AbortController());
  try {
    const { page, isLoggedIn } = await fetchPage(address, AbortSignal.any([signal, AbortSignal.timeout(4 * refreshMs)]));
    if (!isLoggedIn) return complain("Your login has ended, and what you see is old. Reload the page to log in.");
    for (const old of all("[id][data-live]")) {
      const fresh = page.getElementById(old.id);
      if (fresh) replace(old, fresh);
    }
    history.replaceState(null, "", address);
    complain("");
  } catch {
    if (!signal.aborted) complain("The node does not answer, and what you see is old.");
  }
}

/** @param {HTMLElement} pause */
function keepFresh(pause) {
  let isPaused = false;
  pause.addEventListener("click", () => {
    isPaused = !isPaused;
    pause.textContent = isPaused ? "Resume live view" : "Pause live view";
  });
  const again = async () => {
    if (!isPaused && !document.hidden) await refresh(location.href);
    setTimeout(again, refreshMs);
  };
  setTimeout(again, refreshMs);
}

/** @param {HTMLElement} element */
function filterWhileTyping(element) {
  const form = /** @type {HTMLFormElement} */ (element);
  let timer = 0;
  form.addEventListener("submit", () => clearTimeout(timer));
  form.addEventListener("input", () => {
    clearTimeout(timer);
    const filled = Array.from(new FormData(form), ([name, value]) => [name, String(value)]).filter(([, value]) => value);
    timer = setTimeout(() => refresh(`${location.pathname}?${new URLSearchParams(filled)}`), typingMs);
  });
}

/** Writes the sum of the rows as the server does: "1,200.00 EUR and 5.00 USD". @param {HTMLElement[]} boxes */
function sumOf(boxes) {
  const currencies = [...new Set(boxes.flatMap((box) => box.dataset.currency ?? []))].sort();
  return currencies.map((currency) => {
    const prices = boxes.filter((box) => box.dataset.currency === currency).map((box) => box.dataset.price ?? "");
    const digits = Math.max(...prices.map((price) => price.split(".")[1]?.length ?? 0));
    const sum = prices.reduce((sum, price) => sum + Number(price), 0);
    return `${sum.toLocaleString("en", { minimumFractionDigits: digits, maximumFractionDigits: digits })} ${currency}`;
  }).join(" and ");
}

/** Keeps a button such as "Register 5 names for 60.00 EUR" true while rows are unticked. @param {HTMLElement} element */
function followTicks(element) {
  const button = /** @type {HTMLButtonElement} */ (element);
  const boxes = /** @type {HTMLInputElement[]} */ (all("[name=_tick]"));
  const whole = button.textContent ?? "";
  const count = new RegExp(` ${boxes.length.toLocaleString("en")} (\\w+?)s?\\b`);
  if (!boxes.length || !count.test(whole)) return;
  const follow = () => {
    const ticked = boxes.filter((box) => box.checked);
    const counted = whole.replace(count, ` ${ticked.length.toLocaleString("en")} $1${ticked.length === 1 ? "" : "s"}`);
    button.textContent = ticked.length ? counted.replace(sumOf(boxes), sumOf(ticked)) : "Nothing is ticked";
    button.disabled = !ticked.length;
    for (const lines of all("#same")) lines.hidden = ticked.length < boxes.length; // they are for all rows
  };
  button.form?.addEventListener("change", follow);
  window.addEventListener("pageshow", follow); // going back restores the ticks
  follow();
}

/** Asks the server before it warns: work in another tab prolongs the login. @param {HTMLElement} notice */
function warnBeforeEnd(notice) {
  /** @param {HTMLElement | null} told */
  const follow = (told) => {
    const leftMs = Number(told?.dataset.seconds ?? 0) * 1000;
    notice.hidden = leftMs > warningMs;
    if (!told) notice.textContent = "Your login has ended. Send your form all the same: it is kept while you log in.";
    const ask = () => fetchPage("/me", AbortSignal.timeout(warningMs)).then(({ page }) => follow(page.getElementById("ending")), () => follow(told));
    setTimeout(ask, Math.max(leftMs - warningMs, warningMs / 10));
  };
  follow(notice);
}

/**
 * Writes the answer field by field: toJSON throws for the credentials of some password managers.
 * @param {PublicKeyCredential} credential
 */
function passkeyAnswer(credential) {
  /** @param {ArrayBuffer} bytes */
  const encode = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  const given = /** @type {Record<string, ArrayBuffer>} */ (/** @type {unknown} */ (credential.response));
  const parts = ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"].filter((name) => given[name]);
  const response = Object.fromEntries(parts.map((name) => [name, encode(given[name])]));
  return JSON.stringify({ id: credential.id, rawId: credential.id, type: credential.type, response });
}

/** @param {HTMLButtonElement} button */
async function usePasskey(button) {
  const options = JSON.parse(button.dataset.passkey ?? "");
  const form = /** @type {HTMLFormElement} */ (button.form);
  try {
    const credential = options.user
      ? await navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) })
      : await navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) });
    /** @type {HTMLInputElement} */ (form.elements.namedItem("_passkey")).value = passkeyAnswer(/** @type {PublicKeyCredential} */ (credential));
    form.requestSubmit(button);
  } catch (error) {
    complain(`The passkey was not used: ${/** @type {Error} */ (error).message}`);
  }
}

/** The input stays one of text, so that a day can be pasted in any form. @param {HTMLElement} around */
function pickDay(around) {
  const [input, old] = /** @type {HTMLInputElement[]} */ (all("input", around));
  const calendar = Object.assign(document.createElement("input"), { type: "date", className: "unseen", tabIndex: -1, ariaHidden: "true" });
  const clock = /\d\d?:\d\d.*/.exec(input.value)?.[0];
  old?.remove();
  around.append(calendar);
  calendar.value = /^\d{4}-\d\d-\d\d/.exec(input.value)?.[0] ?? "";
  calendar.addEventListener("input", () => {
    input.value = calendar.value && [calendar.value, clock].join(" ").trim();
    input.focus();
  });
  calendar.showPicker();
}

document.addEventListener("click", async (event) => {
  const button = /** @type {Element} */ (event.target).closest("button");
  if (!button) return;
  const { passkey, copy, print } = button.dataset;
  if ((passkey ?? copy ?? print) !== undefined) event.preventDefault();
  if (passkey) await usePasskey(button);
  if (button.matches("[data-calendar]")) pickDay(/** @type {HTMLElement} */ (button.parentElement));
  if (print !== undefined) window.print();
  if (copy) {
    await navigator.clipboard.writeText(document.getElementById(copy)?.textContent?.trim() ?? "");
    button.textContent = "Copied";
  }
});

document.addEventListener("change", (event) => {
  const box = /** @type {HTMLInputElement} */ (event.target);
  if (!box.dataset.tickAll || !box.form) return;
  const boxes = /** @type {HTMLInputElement[]} */ (all(`input[type=checkbox][name="${box.dataset.tickAll}"]`, box.form));
  for (const other of boxes) other.checked = box.checked;
  boxes[0]?.dispatchEvent(new Event("change", { bubbles: true }));
});

document.addEventListener("keydown", (event) => {
  const isTyping = /** @type {Element} */ (event.target).matches("input, select, textarea");
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey || localStorage.getItem("keys") === "off") return;
  if (event.key === "p") document.getElementById("pause")?.click();
  if (event.key === "/") {
    event.preventDefault();
    document.getElementById("search")?.focus();
  }
});

/** @param {HTMLElement} element */
function switchKeys(element) {
  const box = /** @type {HTMLInputElement} */ (element);
  box.checked = localStorage.getItem("keys") !== "off";
  box.addEventListener("change", () => localStorage.setItem("keys", box.checked ? "on" : "off"));
}

reveal(document);
all("#pause").forEach(keepFresh);
all("form[data-filter]").forEach(filterWhileTyping);
all("[data-counts]").forEach(followTicks);
all("#ending").forEach(warnBeforeEnd);
all("#single-keys").forEach(switchKeys);

if (location.hash === "#print" && document.querySelector("[data-print]")) void document.fonts.ready.then(() => window.print());
