using System.Net;
using Mesh;

namespace Tenants.Tests;

public sealed class SearchTests(Api api) : IClassFixture<Api>
{
    [Fact]
    public async Task TheConsoleProgramChangesTheStatusAndFindsOrders()
    {
        var mesh = await api.PlaceOrdersAsync("console", 2);
        using var output = new StringWriter { NewLine = "|" };

        foreach (var command in new[] { "mark console/ben/1 paid", "find console", "find console unpaid", "mark console/ben/3 paid" })
        {
            await Commands.RunAsync(mesh, command.Split(' '), output);
        }

        Assert.Equal(
            "console/ben/1 is Paid|console/ben/2 Unpaid: 1 x tea|console/ben/1 Paid: 1 x tea|console/ben/2 Unpaid: 1 x tea|"
            + "unknown-order: The order does not exist.|",
            output.ToString());
    }

    [Fact]
    public async Task OrdersAreFilteredByStatusAndDateAndComeInPages()
    {
        var mesh = await api.PlaceOrdersAsync("pages", 5);
        await mesh.Get<IOrder>("pages/ben/4").SetStatus(OrderStatus.Paid);
        var all = mesh.Query<IOrder, OrderState>().WithKeyPrefix("pages/");
        var since = (await all.SingleAsync(order => order.Key == "pages/ben/2")).Value.PlacedAt;
        var query = all.Where(order => order.Status == OrderStatus.Unpaid && order.PlacedAt >= since).OrderByDescending(order => order.PlacedAt);

        var first = await query.GetPageAsync(limit: 2);
        var second = await query.GetPageAsync(limit: 2, first.ContinuationToken);

        Assert.Equal(["pages/ben/5", "pages/ben/3"], first.Items.Select(order => order.Key));
        Assert.Equal(["pages/ben/2"], second.Items.Select(order => order.Key));
        Assert.Equal((null, 3), (second.ContinuationToken, await query.CountAsync()));
    }

    [Fact]
    public async Task TheHistoryShowsWhoChangedAnOrder()
    {
        await api.PlaceOrdersAsync("history", 1);
        var order = api.CreateMesh(api.CreateToken("history", user: "carl")).Get<IOrder>("history/ben/1");

        await order.SetStatus(OrderStatus.Paid);
        await order.SetStatus(OrderStatus.Shipped);

        Assert.Equal(
            [(OrderStatus.Shipped, "carl"), (OrderStatus.Paid, "carl"), (OrderStatus.Unpaid, "anna")],
            (await order.History()).Select(change => (change.Status, change.ChangedBy)));
    }

    [Fact]
    public async Task AClerkPlacesOrdersButCannotQueryThem()
    {
        var clerk = await api.PlaceOrdersAsync("clerks", 1, role: "clerk");

        var failure = await Assert.ThrowsAsync<MeshException>(() => clerk.Query<IOrder, OrderState>().WithKeyPrefix("clerks/").CountAsync().AsTask());

        Assert.Equal(Reason.Forbidden, failure.Reason);
    }

    [Fact]
    public async Task TheAdminPageIsPublicButItsQueriesNeedAToken()
    {
        using var http = api.CreateClient();

        using var query = await http.PostAsync("/mesh/v1/queries/order", content: null);

        Assert.Contains("admin.js", await http.GetStringAsync("/"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, query.StatusCode);
    }
}
