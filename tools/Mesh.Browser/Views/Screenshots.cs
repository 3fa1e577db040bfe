using Mesh.Browser.Samples;
using Microsoft.Playwright;

namespace Mesh.Browser.Views;

/// <summary>Takes the screenshots in <c>docs/images</c>.</summary>
internal static class Screenshots
{
    internal static async Task TakeAsync(IBrowser browser, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var (name, address, snapshot) in Scenes.All)
        {
            await using var gateway = await SampleGateway.StartAsync(snapshot);
            foreach (var dark in new[] { false, true })
            {
                await TakeAsync(browser, new Uri(gateway.Address, address), Path.Combine(folder, $"{name}-{(dark ? "dark" : "light")}.png"), dark, 1440);
            }

            if (snapshot.Nodes.Length == 3)
            {
                await TakeAsync(browser, new Uri(gateway.Address, address), Path.Combine(folder, $"{name}-narrow.png"), false, 390);
            }
        }
    }

    private static async Task TakeAsync(IBrowser browser, Uri address, string path, bool dark, int width)
    {
        await using var view = await ObservedPage.OpenAsync(browser, dark, width);
        await view.Page.GotoAsync(address.ToString());
        await view.Page.WaitForFunctionAsync("n => document.getElementById('picture')?.dataset.number > n", await NumberAsync(view.Page));
        await view.Page.ScreenshotAsync(new() { Path = path, FullPage = true });
        Console.WriteLine($"{path}{string.Concat(view.Errors.Select(one => $"\n  {one}"))}");
    }

    private static Task<int> NumberAsync(IPage page) => page.EvaluateAsync<int>("() => +document.getElementById('picture').dataset.number");
}
