-- Exports the reserved labels of a Namingo database. See ../namingo.md.
SELECT name AS label, type FROM reserved_domain_names ORDER BY name;
