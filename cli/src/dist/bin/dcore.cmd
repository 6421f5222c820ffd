@echo off
rem Runs `dcore` on Windows from the jars in `lib`: finds Java, and gives the JVM its flags.
rem The names of variables begin with _, since commands that dcore runs inherit them.
setlocal EnableExtensions DisableDelayedExpansion

for %%d in ("%~dp0..") do set "_root=%%~fd"
set "_lib=%_root%\lib"

rem The first that is new enough: the archive's own runtime, JAVA_HOME, the Java on the path.
set "_java=%_root%\runtime\bin\java.exe"
call :check
if defined _java goto found
if not defined JAVA_HOME goto on_path
set "_java=%JAVA_HOME:"=%\bin\java.exe"
call :check
if defined _java goto found
:on_path
for %%j in (java.exe) do set "_java=%%~$PATH:j"
call :check
if defined _java goto found
>&2 echo dcore: needs Java 25 or later: install it (for example Temurin 25) or set JAVA_HOME to it
exit /b 1

:found
set "_kind=short"
set "_flags="
if "%~1"=="sim" goto sim
if "%~1"=="backup" set "_kind=backup"
if "%~1"=="restore" set "_kind=backup"
if not "%~1"=="agent" goto run

rem The agent's own parser works out the flags that follow from its options, such as its heap. The
rem user's tools stay out of that JVM.
set "_kind=agent"
setlocal
set "JAVA_TOOL_OPTIONS="
set "JDK_JAVA_OPTIONS="
set "_JAVA_OPTIONS="
set _ask="%_java%" "@%_lib%\jvm-always.flags" "@%_lib%\jvm-short.flags" -cp "%_lib%\*" dev.dcore.cli.AgentJvm %*
for /f %%f in ('%%_ask%%') do call set "_flags=%%_flags%% %%f"
endlocal & set "_flags=%_flags%"
goto run

rem Turns C2 off for a simulation with libraries, as bin/dcore does.
:sim
set "_kind=long"
setlocal
set _arguments=%*
setlocal EnableDelayedExpansion
if not "!_arguments:--class-path=!"=="!_arguments!" set "_flags=-XX:TieredStopAtLevel=1"
if not "!_arguments:--classpath=!"=="!_arguments!" set "_flags=-XX:TieredStopAtLevel=1"
endlocal & endlocal & set "_flags=%_flags%"

:run
"%_java%" "@%_lib%\jvm-always.flags" "@%_lib%\jvm-%_kind%.flags" %_flags% "-Ddcore.home=%_root%" "-Ddcore.launcher=%~0" %DCORE_JVM_FLAGS% -cp "%_lib%\*" dev.dcore.cli.Main %*
exit /b %errorlevel%

rem Clears _java unless it is new enough. It prints a line such as `openjdk 25.0.1+8` without a JVM.
:check
if not defined _java exit /b
if not exist "%_java%" goto unfit
set "_major=0"
set _ask="%_java%" --full-version
for /f "tokens=2 delims=.+- " %%v in ('%%_ask%% 2^>nul') do set "_major=%%v"
if %_major% geq 25 exit /b
:unfit
set "_java="
exit /b
