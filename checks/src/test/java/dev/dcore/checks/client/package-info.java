/// Tests the `dcore-client` artifact as Maven resolves it in a project outside the checkout.
package dev.dcore.checks.client;
