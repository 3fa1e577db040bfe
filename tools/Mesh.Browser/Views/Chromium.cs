using Microsoft.Playwright;

namespace Mesh.Browser.Views;

/// <summary>The Chromium that is installed on the machine, without a window.</summary>
internal static class Chromium
{
    private const string Path = "/usr/bin/chromium";

    // Chromium has no sandbox when it runs as root. It opens only our own pages.
    internal static Task<IBrowser> LaunchAsync(IPlaywright playwright) => playwright.Chromium.LaunchAsync(new()
    {
        ExecutablePath = Path,
        Args = ["--no-sandbox", "--disable-gpu", "--font-render-hinting=none"],
    });
}
