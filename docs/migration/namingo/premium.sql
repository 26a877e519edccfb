-- Exports the premium names of the TLD @tld of a Namingo database. See ../namingo.md.
-- Namingo has one price for a category, and one for a restore in the whole TLD.
SELECT p.domain_name AS label, regexp_replace(c.category_name, '[^A-Za-z0-9]+', '-') AS class,
       c.category_price AS `create`, c.category_price AS renew,
       (SELECT max(r.price) FROM domain_restore_price r WHERE r.tldid = t.id) AS restore
FROM premium_domain_pricing p
JOIN domain_tld t ON t.id = p.tld_id
LEFT JOIN premium_domain_categories c ON c.category_id = p.category_id
WHERE BINARY trim(LEADING '.' FROM t.tld) = BINARY @tld
ORDER BY p.domain_name;
