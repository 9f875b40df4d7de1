// Makes and updates elements. Strings only ever become text nodes and attribute values, so nothing that a node says is read as markup.

/** @typedef {Element | string | false | null | undefined} Child */

/** @param {string} namespace */
function maker(namespace) {
  /** @type {(tag: string, attributes?: string | Record<string, string | number>, ...children: (Child | Child[])[]) => Element} */
  return (tag, attributes = '', ...children) => {
    const element = document.createElementNS(namespace, tag);
    for (const [name, value] of Object.entries(typeof attributes === 'string' ? { class: attributes } : attributes)) {
      element.setAttribute(name, String(value));
    }
    element.append(...children.flat().flatMap((child) => child || []));
    return element;
  };
}

/** A string in place of the attributes is the class. */
export const html = maker('http://www.w3.org/1999/xhtml');
export const svg = maker('http://www.w3.org/2000/svg');

/** Sets `commands` as code, and keeps a node's name or a quantity on one line. @param {string} text */
export function prose(text) {
  return text.split(/(`[^`]+`|node(?:-\d{1,3}){4}|\b\d[\d.]{0,9} (?:ms|s|min|h|[MG]B)\b)/).map((part, i) => {
    if (i % 2 === 0) return part;
    return part.startsWith('`') ? html('code', '', part.slice(1, -1)) : html('span', 'unbroken', part);
  });
}

/** @param {ChildNode} old @param {ChildNode} wanted */
function update(old, wanted) {
  if (old.isEqualNode(wanted)) return;
  if (!(old instanceof Element && wanted instanceof Element) || old.tagName !== wanted.tagName) return old.replaceWith(wanted);
  for (const name of old.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) old.setAttribute(name, value);
  fill(old, [...wanted.childNodes]);
}

/** Changes only what differs, so that selected text, focus and tooltips stay. @param {Element} parent @param {ChildNode[]} children */
export function fill(parent, children) {
  const old = [...parent.childNodes];
  children.forEach((child, i) => (i < old.length ? update(old[i], child) : parent.append(child)));
  for (const surplus of old.slice(children.length)) surplus.remove();
}
