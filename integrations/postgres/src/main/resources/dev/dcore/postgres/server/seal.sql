-- Runs after a template's scripts. Each run copies the cluster, so unused databases are dropped.
update pg_database set datistemplate = false;
drop database template0;
drop database template1;

-- ALTER SYSTEM could open a real port, start background work, or divert the log.
\set VERBOSITY terse
do $$
declare
  refused text := (
    select min(setting.name)
    from pg_file_settings file join pg_settings setting on lower(setting.name) = lower(file.name)
    where file.sourcefile like '%.auto.conf'
      and (context in ('postmaster', 'sighup') or setting.name in ('log_min_messages', 'lc_messages'))
      and setting.name !~ '^(shared_buffers|max_(connections|prepared_transactions|.*locks_per_.*))$');
begin
  if refused is not null then
    raise 'the simulation needs its own value of %: remove that ALTER SYSTEM from the scripts', refused;
  end if;
end $$;

-- Grants and row security must apply to the user test, but migrations need these rights.
alter role test nosuperuser createrole;
select 'grant set on parameter session_replication_role to test'
where current_setting('server_version_num')::int >= 150000 \gexec
alter role current_user nologin;

do $$ begin
  if exists (select from pg_language where lanispl and not lanpltrusted) then
    raise 'an untrusted language could leave the simulation: remove it from the scripts';
  end if;
end $$;
