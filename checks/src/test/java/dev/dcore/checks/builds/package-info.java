/// Tests our artifacts beside other libraries, as Maven resolves them in users' projects.
package dev.dcore.checks.builds;
