-- Runs after a template's scripts. Each run copies the cluster, so unused databases are dropped.
update pg_database set datistemplate = false;
drop database template0;
drop database template1;
drop database postgres;

-- These rights reach real files, programs and the checkpointer, which are outside the simulation.
select format('alter role %I nosuperuser nocreatedb noreplication', rolname)
from pg_roles where rolname <> current_user and rolname !~ '^pg_' order by rolname \gexec
delete from pg_auth_members where roleid::regrole::text ~ '^pg_(checkpoint|.*_server_.*)$';
alter role current_user nologin;

\set VERBOSITY terse
do $$ begin
  if exists (select from pg_language where lanispl and not lanpltrusted) then
    raise 'an untrusted language could leave the simulation: remove it from the scripts';
  end if;
end $$;
