using Mesh;

namespace Tenants;

public static class Commands
{
    private const string Usage = """
        Usage:
          stock TENANT/PRODUCT COUNT            Adds items to the stock. Requires the role admin.
          order TENANT/CUSTOMER PRODUCT COUNT   Places an order.
          list TENANT/CUSTOMER                  Lists the orders of a customer.
          mark TENANT/CUSTOMER/NUMBER STATUS    Marks an order as unpaid, paid or shipped. Requires the role admin.
          find TENANT [STATUS]                  Lists the orders of all customers, newest first. Requires the role admin.
          watch TENANT                          Prints new orders until you press Ctrl+C.
        """;

    /// <summary>Runs one command, and returns the exit code.</summary>
    public static async Task<int> RunAsync(IMesh mesh, string[] arguments, TextWriter output)
    {
        try
        {
            switch (arguments)
            {
                case ["stock", var key, var text] when int.TryParse(text, out var count):
                    output.WriteLine($"{await mesh.Get<IStock>(key).Add(count)} in stock");
                    return 0;
                case ["order", var key, var product, var text] when int.TryParse(text, out var count):
                    output.WriteLine(Describe(await mesh.Get<IOrders>(key).Place(product, count)));
                    return 0;
                case ["list", var key]:
                    await foreach (var order in mesh.Get<IOrders>(key).List())
                    {
                        output.WriteLine(Describe(order));
                    }

                    return 0;
                case ["mark", var key, var text] when Enum.TryParse(text, ignoreCase: true, out OrderStatus status):
                    await mesh.Get<IOrder>(key).SetStatus(status);
                    output.WriteLine($"{key} is {status}");
                    return 0;
                case ["find", var tenant]:
                    await PrintAsync(QueryOrders(mesh, tenant), output);
                    return 0;
                case ["find", var tenant, var text] when Enum.TryParse(text, ignoreCase: true, out OrderStatus status):
                    await PrintAsync(QueryOrders(mesh, tenant).Where(order => order.Status == status), output);
                    return 0;
                case ["watch", var tenant]:
                    await foreach (var placed in mesh.Listen<OrderPlaced>($"{tenant}/orders"))
                    {
                        output.WriteLine($"{placed.Value.Customer.Key} {Describe(placed.Value.Order)}");
                    }

                    return 0;
                default:
                    output.WriteLine(Usage);
                    return 2;
            }
        }
        catch (MeshException exception)
        {
            output.WriteLine($"{exception.Code}: {exception.Message}");
            return 1;
        }
    }

    private static MeshQuery<OrderState> QueryOrders(IMesh mesh, string tenant) =>
        mesh.Query<IOrder, OrderState>().WithKeyPrefix($"{tenant}/").OrderByDescending(order => order.PlacedAt);

    private static async Task PrintAsync(MeshQuery<OrderState> query, TextWriter output)
    {
        await foreach (var (key, state) in query) // fetches the next page when it is needed
        {
            output.WriteLine($"{key} {state.Status}: {state.Order?.Count} x {state.Order?.Product}");
        }
    }

    private static string Describe(Order order) => $"#{order.Number}: {order.Count} x {order.Product}, placed by {order.PlacedBy}";
}
