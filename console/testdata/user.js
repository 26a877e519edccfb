// @ts-check
// What the tests' browser does within a page.
({
  /** Finds what a person would take for the text: the best match, in the main part before the menu.
   * @param {string} selector @param {string} text @returns {HTMLInputElement} */
  find(selector, text) {
    /** @param {HTMLInputElement} e */
    const names = (e) => [e.matches("select") ? "" : e.innerText, e.ariaLabel, e.name, ...Array.from(e.labels ?? [], (l) => l.innerText)]
      .map((name) => (name ?? "").replace(/\s+/g, " ").trim());
    const shown = /** @type {HTMLInputElement[]} */ ([...document.querySelectorAll(`main :is(${selector})`), ...document.querySelectorAll(selector)])
      .filter((e) => e.checkVisibility());
    const found = shown.find((e) => names(e).includes(text)) ?? shown.find((e) => names(e).some((name) => name.startsWith(text)));
    if (!found) throw new Error(`nothing is named "${text}"`);
    return found;
  },

  /** Puts the focus on a control, and says whether using it leaves the page and with which key. @param {string} text */
  aim(text) {
    const e = this.find("a[href], button, summary, [type=checkbox], [type=radio]", text);
    if (e.tabIndex < 0) throw new Error(`the keyboard does not reach "${text}"`);
    e.focus();
    const isWithin = e instanceof HTMLAnchorElement && e.hash !== "" && e.pathname + e.search === location.pathname + location.search;
    return { Leaves: e.matches("a") ? !isWithin : e.type === "submit" && e.form !== null, Key: e.matches("input") ? " " : "\r" };
  },

  /** @param {string} text @param {string} value */
  fill(text, value) {
    const e = this.find("input, select, textarea", text);
    e.focus();
    if (e.type === "file") {
      const chosen = new DataTransfer();
      chosen.items.add(new File([value], "upload"));
      e.files = chosen.files;
    } else if (e instanceof HTMLSelectElement) {
      const option = [...e.options].find((o) => o.value === value) ?? [...e.options].find((o) => o.text.startsWith(value));
      if (!option) throw new Error(`"${text}" does not offer "${value}"`);
      option.selected = true;
    } else {
      e.value = value;
    }
  },

  /** @param {string} text */
  async download(text) {
    const e = this.find("a[href], button", text);
    const form = e.form;
    const values = form ? new URLSearchParams(/** @type {any} */ (new FormData(form, e))) : "";
    const address = e.getAttribute("href") ?? e.getAttribute("formaction") ?? form?.getAttribute("action") ?? "";
    const response = await (form?.method === "post" ? fetch(address, { method: "POST", body: values }) : fetch(form ? `${address}?${values}` : address));
    if (!response.headers.has("Content-Disposition")) throw new Error(`"${text}" is no file: ${response.status}`);
    return response.text();
  },

  /** @param {object} options those of axe.run */
  async findings(options) {
    const { violations } = await /** @type {any} */ (window).axe.run(document, { preload: false, resultTypes: ["violations"], ...options });
    return violations.map((/** @type {any} */ v) => `${v.id}: ${v.nodes[0].html.slice(0, 160)} ${v.nodes[0].failureSummary}`.replace(/\s+/g, " "));
  },

  /** Names what makes the page wider than the window. */
  overflow() {
    const { scrollWidth, clientWidth } = document.documentElement;
    if (scrollWidth <= clientWidth) return "";
    const wide = [...document.body.querySelectorAll("*")].find((e) => e.getBoundingClientRect().right > clientWidth + 1 && !e.closest("section *, .scroll *"));
    return `${scrollWidth} px: ${wide?.outerHTML.slice(0, 160)}`;
  },

  /** Names the controls that the keyboard does not reach in their order, or that do not show the focus. */
  unreachable() {
    return /** @type {HTMLElement[]} */ ([...document.querySelectorAll("main :is(a, button, input, select, textarea, summary):not(:disabled)")])
      .filter((e) => e.checkVisibility())
      .filter((e) => (e.focus({ preventScroll: true }), document.activeElement !== e || e.tabIndex !== 0 || getComputedStyle(e).outlineStyle === "none"))
      .map((e) => e.outerHTML.slice(0, 160));
  },
})
