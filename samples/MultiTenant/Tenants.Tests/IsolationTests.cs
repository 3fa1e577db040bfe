using System.Net;
using System.Security.Claims;
using System.Text.Json;
using Mesh;
using Microsoft.Extensions.DependencyInjection;

namespace Tenants.Tests;

/// <summary>The tenant <c>rival</c> tries to reach the data of the tenant <c>acme</c>.</summary>
public sealed class IsolationTests(Api api) : IClassFixture<Api>
{
    private const string Forged = """{"identity":{"caller":{"tenant":"acme","user":"anna"}}}""";

    private readonly IMesh _acme = api.CreateMesh(api.CreateToken("acme"));
    private readonly IMesh _rival = api.CreateMesh(api.CreateToken("rival"));

    [Fact]
    public async Task KeysStreamsAndEventsOfAnotherTenantAreForbidden()
    {
        Func<Task>[] attempts =
        [
            () => _rival.Get<IStock>("acme/tea").Count().AsTask(),
            () => _rival.Get<IStock>("acme/tea").Add(1).AsTask(),
            () => _rival.Get<IOrders>("acme/ben").List().ToListAsync().AsTask(),
            () => _rival.ListenAfter<OrderPlaced>("acme/orders", after: 0).FirstAsync().AsTask(),
            () => api.CreateMesh(api.CreateToken("acme/north")).Get<IStock>("acme/north/tea").Count().AsTask(),
        ];

        foreach (var attempt in attempts)
        {
            Assert.Equal(Reason.Forbidden, (await Assert.ThrowsAsync<MeshException>(attempt)).Reason);
        }
    }

    [Fact]
    public async Task TheApplicationsOwnQueryFindsTheOrdersOfAllTenants()
    {
        await api.PlaceOrdersAsync("first", 1);
        await api.PlaceOrdersAsync("second", 1);
        var mesh = api.Services.GetRequiredService<IMesh>()
            .WithContext(Caller.Application)
            .WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Role, "admin")], "application"))));

        var keys = await mesh.Query<IOrder, OrderState>().Select(order => order.Key).ToListAsync();

        Assert.Subset(keys.ToHashSet(), new HashSet<string> { "first/ben/1", "second/ben/1" });
    }

    [Fact]
    public async Task TheRequestIdOfAnotherTenantDoesNotReturnItsReply()
    {
        var options = new RequestOptions { RequestId = "known-id" };
        await _acme.Get<IStock>("acme/cups", options).Add(5);

        var failure = await Assert.ThrowsAsync<MeshException>(() => _rival.Get<IStock>("acme/cups", options).Add(5).AsTask());

        Assert.Equal((Reason.RequestIdReused, 5), (failure.Reason, await _acme.Get<IStock>("acme/cups").Count()));
    }

    [Theory]
    [InlineData("count", HttpStatusCode.Forbidden)]
    [InlineData("v2:count", HttpStatusCode.NotFound)] // the name under which calls with a context are stored
    public async Task AContextInAHeaderOrBodyIsIgnored(string method, HttpStatusCode status)
    {
        using var http = api.CreateHttpClient(api.CreateToken("rival"));
        http.DefaultRequestHeaders.Add("Mesh-Context", Forged);
        http.DefaultRequestHeaders.Add("baggage", "tenant=acme");
        using var body = new StringContent($$"""{"$mesh":{"context":{{Forged}} },"$context":{{Forged}} }""");

        using var response = await http.PostAsync($"/mesh/v1/services/stock/acme%2Ftea/{method}", body);

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task AnOpenStreamOfAnotherTenantCannotBeContinued()
    {
        var product = new string('p', 900); // so that the list has several pages
        await _acme.Get<IStock>($"acme/{product}").Add(100);
        for (var i = 0; i < 100; i++)
        {
            await _acme.Get<IOrders>("acme/many").Place(product, 1);
        }

        using var acme = api.CreateHttpClient(api.CreateToken("acme"));
        using var rival = api.CreateHttpClient(api.CreateToken("rival"));
        var first = await acme.GetFromJsonAsync<JsonElement>("/mesh/v1/services/orders/acme%2Fmany/list");
        var next = new Dictionary<string, string> { ["$next"] = first.GetProperty("next").GetString()! };

        using var atItsKey = await rival.PostAsJsonAsync("/mesh/v1/services/orders/acme%2Fmany/list", next);
        using var atOwnKey = await rival.PostAsJsonAsync("/mesh/v1/services/orders/rival%2Fmany/list", next);
        using var byOwner = await acme.PostAsJsonAsync("/mesh/v1/services/orders/acme%2Fmany/list", next);

        Assert.Equal((false, false, true), (atItsKey.IsSuccessStatusCode, atOwnKey.IsSuccessStatusCode, byOwner.IsSuccessStatusCode));
    }

    [Theory]
    [InlineData("GET", "/mesh/")]
    [InlineData("GET", "/mesh/metrics")]
    [InlineData("GET", "/mesh/v1/cluster")]
    [InlineData("GET", "/mesh/v1/events")]
    [InlineData("POST", "/mesh/v1/services/stock/acme%2Ftea")]
    [InlineData("POST", "/mesh/v1/services/stock/acme%2Ftea/$mail")]
    [InlineData("POST", "/mesh/v1/services/mesh-topics/order-placed%2Facme%2Forders/replay")]
    public async Task NothingButTypedServicesAndTopicsIsExposed(string method, string path)
    {
        using var http = api.CreateHttpClient(api.CreateToken("rival"));
        using var request = new HttpRequestMessage(new(method), path);

        using var response = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact]
    public async Task ACallerNeedsAValidToken()
    {
        var failure = await Assert.ThrowsAsync<MeshException>(() => api.CreateMesh("forged").Get<IStock>("acme/tea").Count().AsTask());

        Assert.Equal(Reason.Unauthenticated, failure.Reason);
    }
}
