using System.Net;
using System.Text.Json;
using Mesh;

namespace Tenants.Tests;

public sealed class OrderTests(Api api) : IClassFixture<Api>
{
    [Fact]
    public async Task TheConsoleProgramStocksOrdersAndLists()
    {
        var mesh = api.CreateMesh(api.CreateToken("console"));
        using var output = new StringWriter { NewLine = "|" };

        foreach (var command in new[] { "stock console/tea 3", "order console/ben tea 2", "order console/ben tea 2", "list console/ben" })
        {
            await Commands.RunAsync(mesh, command.Split(' '), output);
        }

        Assert.Equal(
            "3 in stock|#1: 2 x tea, placed by anna|out-of-stock: Only 1 items are in stock.|#1: 2 x tea, placed by anna|", output.ToString());
    }

    [Fact]
    public async Task ARefusalReachesTheClientAndTheApplicationsOwnEndpointWithItsDetails()
    {
        var token = api.CreateToken("short");
        await api.CreateMesh(token).Get<IStock>("short/tea").Add(1);
        using var http = api.CreateHttpClient(token);

        var refusal = await Assert.ThrowsAsync<MeshException>(() => api.CreateMesh(token).Get<IOrders>("short/ben").Place("tea", 2).AsTask());
        using var response = await http.PostAsJsonAsync("/customers/ben/orders", new { product = "tea", count = 2 });

        Assert.Equal(("out-of-stock", new Shortage(1)), (refusal.Code, refusal.GetDetails<Shortage>()));
        var problem = await response.Content.ReadFromJsonAsync<JsonElement>();
        Assert.Equal(
            (HttpStatusCode.UnprocessableEntity, "out-of-stock", 1),
            (response.StatusCode, problem.GetProperty("code").GetString(), problem.GetProperty("details").GetProperty("available").GetInt32()));
    }

    [Fact]
    public async Task ACustomerWithTheLongestKeyIsRefusedAndTakesNoStock()
    {
        var token = api.CreateToken("long");
        var stock = api.CreateMesh(token).Get<IStock>("long/tea");
        await stock.Add(1);
        using var http = api.CreateHttpClient(token);
        var customer = new string('x', RequestKey.MaxBytes - "long/".Length);

        using var response = await http.PostAsJsonAsync($"/customers/{customer}/orders", new { product = "tea", count = 1 });

        Assert.Equal((HttpStatusCode.UnprocessableEntity, 1), (response.StatusCode, await stock.Count()));
    }

    [Fact]
    public async Task AProductThatIsTooLongForAKeyIsRefused()
    {
        using var http = api.CreateHttpClient(api.CreateToken("long"));

        using var response = await http.PostAsJsonAsync("/customers/anna/orders", new { product = new string('x', 1_025), count = 1 });

        Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
    }

    [Fact]
    public async Task ARetryWithARenewedTokenTakesEffectOnce()
    {
        var options = new RequestOptions { RequestId = "restock-1" };

        await api.CreateMesh(api.CreateToken("retry")).Get<IStock>("retry/tea", options).Add(5);

        Assert.Equal(5, await api.CreateMesh(api.CreateToken("retry")).Get<IStock>("retry/tea", options).Add(5));
    }

    [Fact]
    public async Task AListenerReceivesTheOrdersOfItsTenant()
    {
        var mesh = api.CreateMesh(api.CreateToken("listen"));
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await mesh.Get<IStock>("listen/tea").Add(1);

        var order = await mesh.Get<IOrders>("listen/ben").Place("tea", 1);
        var placed = await mesh.ListenAfter<OrderPlaced>("listen/orders", after: 0, timeout.Token).FirstAsync();

        Assert.Equal([order], await mesh.Get(placed.Value.Customer).List().ToListAsync());
    }

    [Fact]
    public async Task OnlyAnAdministratorAddsStockAndNobodyTakesItOverHttp()
    {
        var clerk = api.CreateMesh(api.CreateToken("roles", role: "clerk")).Get<IStock>("roles/tea");
        var admin = api.CreateMesh(api.CreateToken("roles")).Get<IStock>("roles/tea");
        await admin.Add(1);

        var add = await Assert.ThrowsAsync<MeshException>(() => clerk.Add(1).AsTask());
        var take = await Assert.ThrowsAsync<MeshException>(() => admin.Take(1).AsTask());

        Assert.Equal((Reason.Forbidden, Reason.UnknownMethod, 1), (add.Reason, take.Reason, await clerk.Count()));
        Assert.EndsWith("add, count.", take.Message, StringComparison.Ordinal);
    }
}
