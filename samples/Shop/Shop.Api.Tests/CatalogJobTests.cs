using System.Net;
using Mesh;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Shop.Catalog;

namespace Shop.Tests;

public sealed class CatalogJobTests(ShopFactory shop) : IClassFixture<ShopFactory>, IAsyncLifetime
{
    private readonly HttpClient _client = shop.CreateClient();

    private IMeshBackground Background => shop.Services.GetRequiredService<IMeshBackground>();

    public Task InitializeAsync() => shop.ResetAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [PostgresFact]
    public async Task PriceList_WithAnUnknownProduct_ChangesTheOtherPrices()
    {
        await _client.PostAsJsonAsync("/price-lists", new Dictionary<string, decimal> { ["unknown"] = 1m, ["tea"] = 5m });
        await shop.Services.WaitForMeshIdleAsync();

        Assert.Equal([new PriceChanged("tea", 5m)], shop.Broker.Events);
        Assert.Empty(await shop.Services.GetFailedMeshWorkAsync());
    }

    [PostgresFact]
    public async Task PriceList_TooLarge_IsRefused()
    {
        var manyProducts = Enumerable.Range(0, 10_001).ToDictionary(number => $"tea-{number}", _ => 5m);
        var longSku = new Dictionary<string, decimal> { [new string('x', 2_000_000)] = 5m };

        foreach (var prices in new[] { longSku, manyProducts })
        {
            using var response = await _client.PostAsJsonAsync("/price-lists", prices);
            Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
        }
    }

    [PostgresFact]
    public async Task PlannedPrice_UnlessItIsCanceled_AppliesWhenItIsDue()
    {
        await PlanAsync(price: 3m);
        await _client.DeleteAsync($"/planned-prices/{await PlanAsync(price: 2m)}");
        await shop.Services.WaitForMeshIdleAsync();
        Assert.Empty(shop.Broker.Events);

        // A factory runs in real time, so the test does not wait for tomorrow.
        await Background.ChangeAsync(BackgroundAction.RunNow, new() { Name = "price-jobs", State = BackgroundState.Scheduled });
        await shop.Services.WaitForMeshIdleAsync();

        Assert.Equal([new PriceChanged("tea", 3m)], shop.Broker.Events);
    }

    [PostgresFact]
    public async Task CancelPlannedPrice_InvalidId_IsRefused()
    {
        var mesh = shop.Services.GetRequiredService<IMesh>();
        var otherJob = await mesh.EnqueueAsync<ICatalogReports>(reports => reports.ReportSoldOut());
        await shop.Services.WaitForMeshIdleAsync();

        foreach (var id in new[] { "tea", otherJob })
        {
            using var response = await _client.DeleteAsync($"/planned-prices/{id}");
            Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
        }
    }

    [PostgresFact]
    public async Task PlannedPrice_TooFarAhead_IsRefused()
    {
        using var response = await _client.PostAsJsonAsync("/planned-prices", new PlannedPrice("tea", 3m, DateTimeOffset.MaxValue));

        Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
    }

    [PostgresFact]
    public async Task SoldOutReport_ProductWithoutStock_ReportsTheProduct()
    {
        await Background.TriggerAsync("sold-out-report");
        await shop.Services.WaitForMeshIdleAsync();

        Assert.Equal([new SoldOut("tea")], shop.Broker.Events);
    }

    private async Task<string> PlanAsync(decimal price)
    {
        var tomorrow = TimeProvider.System.GetUtcNow().AddDays(1);
        using var response = await _client.PostAsJsonAsync("/planned-prices", new PlannedPrice("tea", price, tomorrow));
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
