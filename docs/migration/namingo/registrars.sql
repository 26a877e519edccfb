-- Exports the registrars of a Namingo database. See ../namingo.md.
SELECT r.clid AS id, r.name, nullif(r.iana_id, 0) AS iana_id, r.email, r.url, r.currency, r.whois_server,
       r.abuse_email, r.abuse_phone, r.crdate AS created_at,
       CASE WHEN r.rdap_server LIKE 'http%' THEN r.rdap_server WHEN r.rdap_server <> '' THEN concat('https://', r.rdap_server, '/') END AS rdap_base_url,
       c.street1, c.street2, c.street3, c.city, c.sp AS state_province, c.pc AS postal_code, c.cc AS country_code, c.voice AS phone, c.fax
FROM registrar r
LEFT JOIN registrar_contact c ON c.registrar_id = r.id AND c.type = 'owner'
ORDER BY r.clid;
