using Mesh;
using Mesh.Workflows;

namespace StoredData.Depot;

/// <summary>The depot's own HTTP routes.</summary>
internal static class DeskEndpoints
{
    public static void MapDesk(this RouteGroupBuilder desk)
    {
        desk.MapGet("/pagers", (HttpContext http, IMesh mesh) => ListAsync(mesh.Query<IChannel, Notes>(service: "pager").WithKeyPrefix(GetPrefix(http))));
        desk.MapGet("/orders", (WorkflowPhase phase, HttpContext http, IMesh mesh) =>
            ListAsync(mesh.Query<IOrder, WorkflowInfo>().WithKeyPrefix(GetPrefix(http)).Where(order => order.Phase == phase).OrderByKey()));
        desk.MapGet("/report", ReportAsync);
    }

    /// <summary>Uses each index of the stock.</summary>
    private static async Task<object> ReportAsync(Guid supplier, DateOnly day, DateTimeOffset since, HttpContext http, IMesh mesh)
    {
        var all = mesh.Query<IStock, Stock>().WithKeyPrefix(prefix: GetPrefix(http));
        return new
        {
            Total = await all.CountAsync(),
            ByAisle = await ListAsync(all.OrderBy(stock => stock.Aisle)),
            InHallA = await ListAsync(all.Where(stock => stock.Aisle!.StartsWith('A')).OrderByKey(descending: true)),
            Premium = await ListAsync(all.Where(stock => stock.Grade == Grade.Premium)),
            Affordable = await ListAsync(all.Where(stock => stock.Price >= 0.85m && stock.Price < 12m).OrderByDescending(stock => stock.Price)),
            ByDegrees = await ListAsync(all.OrderBy(member: stock => stock.Degrees)),
            Frozen = await ListAsync(all.Where(predicate: stock => stock.IsFrozen)),
            FromSupplier = await ListAsync(all.Where(stock => stock.Supplier == supplier)),
            Scarce = await ListAsync(all.Where(stock => stock.Count < 50)),
            Expiring = await ListAsync(all.Where(stock => stock.BestBefore <= day)),
            Recent = await ListAsync(all.Where(stock => stock.DeliveredAt > since)),
        };
    }

    private static string GetPrefix(HttpContext http) => $"{Caller.From(http).Tenant}/";

    private static ValueTask<List<string>> ListAsync<TState>(MeshQuery<TState> query)
        where TState : class => query.Select(item => item.Key.Split('/', 2)[1]).ToListAsync();
}
