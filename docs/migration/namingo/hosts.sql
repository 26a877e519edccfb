-- Exports the hosts of a Namingo database. See ../namingo.md.
SELECT h.name, concat('H', h.id, '-', @roid) AS roid, sponsor.clid AS sponsor, creator.clid AS creator, h.crdate AS created_at,
       updater.clid AS updater, h.lastupdate AS updated_at, h.trdate AS transferred_at,
       (SELECT group_concat(a.addr ORDER BY a.addr SEPARATOR ';') FROM host_addr a WHERE a.host_id = h.id) AS addresses,
       (SELECT group_concat(s.status ORDER BY s.status SEPARATOR ';') FROM host_status s WHERE s.host_id = h.id) AS statuses
FROM host h
LEFT JOIN registrar sponsor ON sponsor.id = h.clid
LEFT JOIN registrar creator ON creator.id = h.crid
LEFT JOIN registrar updater ON updater.id = h.upid
ORDER BY h.name;
