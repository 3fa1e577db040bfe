using System.Net;
using System.Net.ServerSentEvents;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Shop.Tests;

/// <summary>Tests the whole application over HTTP.</summary>
public sealed class WebShopTests(WebApplicationFactory<Program> shop) : IClassFixture<WebApplicationFactory<Program>>
{
    [Fact]
    public async Task ACustomerFindsInTheCartWhatWasPutThere()
    {
        using var client = shop.CreateClient();

        using var added = await client.PostAsJsonAsync("/carts/anna/items", new { sku = "tea", count = 2 });

        Assert.Equal(HttpStatusCode.OK, added.StatusCode);
        Assert.Contains("\"tea\"", await client.GetStringAsync("/carts/anna"), StringComparison.Ordinal);
        Assert.Contains("\"tea\"", await client.GetStringAsync("/mesh/v1/services/cart/anna/show"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AKeyThatIsTooLongIsAClientError()
    {
        using var client = shop.CreateClient();
        var tooLong = new string('x', 1_025);

        using var customer = await client.PostAsJsonAsync($"/carts/{tooLong}/items", new { sku = "tea", count = 1 });
        using var article = await client.PostAsJsonAsync("/carts/carl/items", new { sku = tooLong, count = 1 });

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.UnprocessableEntity), (customer.StatusCode, article.StatusCode));
    }

    [Fact]
    public async Task WhoListensSeesAnOrder()
    {
        using var client = shop.CreateClient();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var stream = await client.GetStreamAsync("/mesh/v1/events/orders/shop", patience.Token);

        using var added = await client.PostAsJsonAsync("/carts/ben/items", new { sku = "cup", count = 1 });
        using var ordered = await client.PostAsync("/carts/ben/checkout", null);

        var order = await SseParser.Create(stream).EnumerateAsync(patience.Token).FirstAsync(item => item.EventType == "message");
        Assert.Equal("""{"customer":"ben","cart":{"lines":{"cup":{"count":1,"cents":700}},"cents":700}}""", order.Data);
        Assert.Contains("orders.js", await client.GetStringAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AFailureShowsWhatHasFailed()
    {
        using var broken = shop.WithWebHostBuilder(host => host.ConfigureTestServices(services => services
            .AddSingleton<TimeProvider>(new FakeTimeProvider()) // the test never advances this clock
            .AddSingleton<IPriceStore, BrokenPriceStore>()));
        using var client = broken.CreateClient();

        using var added = await client.PostAsJsonAsync("/carts/anna/items", new { sku = "tea", count = 2 });

        var problem = await added.Content.ReadAsStringAsync();
        Assert.Contains("System.IO.IOException: The disk is full.", problem, StringComparison.Ordinal);
        Assert.Contains($"at {typeof(BrokenPriceStore).FullName!.Replace('+', '.')}.LoadAsync", problem, StringComparison.Ordinal);
    }

    private sealed class BrokenPriceStore : IPriceStore
    {
        public ValueTask<int?> LoadAsync(string sku, CancellationToken cancellation) => throw new IOException("The disk is full.");
    }
}

/// <summary>Runs in parallel with <see cref="WebShopTests"/> in the same process. Each test class has its own node and state.</summary>
public sealed class OtherWebShopTests(WebApplicationFactory<Program> shop) : IClassFixture<WebApplicationFactory<Program>>
{
    [Fact]
    public async Task ANewShopHasNoCarts()
    {
        using var client = shop.CreateClient();

        Assert.DoesNotContain("\"tea\"", await client.GetStringAsync("/carts/anna"), StringComparison.Ordinal);
    }
}
