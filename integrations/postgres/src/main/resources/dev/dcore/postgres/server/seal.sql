-- Runs after a template's scripts. Each run copies the cluster, so unused databases are dropped.
update pg_database set datistemplate = false;
drop database template0;
drop database template1;
drop database postgres;

-- These rights reach real files, programs and the checkpointer, which are outside the simulation.
select format('alter role %I nosuperuser nocreatedb noreplication', rolname)
from pg_roles where rolname <> current_user and rolname !~ '^pg_' order by rolname \gexec
alter role current_user nologin;
