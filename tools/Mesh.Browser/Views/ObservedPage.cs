using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Mesh.Browser.Views;

/// <summary>A page in a real browser, with everything that it requests and every error that it reports.</summary>
internal sealed class ObservedPage : IAsyncDisposable
{
    private readonly IBrowserContext _context;

    private ObservedPage(IBrowserContext context, IPage page) => (_context, Page) = (context, page);

    internal IPage Page { get; }

    /// <summary>Errors and warnings of the console, and exceptions of scripts.</summary>
    internal ConcurrentQueue<string> Errors { get; } = [];

    /// <summary>The addresses that the page requested.</summary>
    internal ConcurrentQueue<Uri> Requests { get; } = [];

    internal static async Task<ObservedPage> OpenAsync(
        IBrowser browser, bool dark = false, int width = 1440, int height = 1000, bool script = true)
    {
        var context = await browser.NewContextAsync(new()
        {
            ViewportSize = new() { Width = width, Height = height },
            ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light,
            JavaScriptEnabled = script,
            IgnoreHTTPSErrors = true, // the proxy of the replicas has a self-signed certificate
            ReducedMotion = ReducedMotion.Reduce,
        });
        var view = new ObservedPage(context, await context.NewPageAsync());
        view.Watch();
        return view;
    }

    public async ValueTask DisposeAsync() => await _context.CloseAsync();

    private void Watch()
    {
        Page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning")
            {
                Errors.Enqueue($"{message.Type}: {message.Text}");
            }
        };
        Page.PageError += (_, error) => Errors.Enqueue($"exception: {error}");
        Page.Request += (_, request) => Requests.Enqueue(new Uri(request.Url));
        Page.WebSocket += (_, socket) => Requests.Enqueue(new Uri(socket.Url));
    }
}
