using Mesh;

namespace Tenants;

public static class Commands
{
    private const string Usage = """
        Usage:
          stock TENANT/PRODUCT COUNT            Adds items to the stock. Requires the role admin.
          order TENANT/CUSTOMER PRODUCT COUNT   Places an order.
          list TENANT/CUSTOMER                  Lists the orders of a customer.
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

    private static string Describe(Order order) => $"#{order.Number}: {order.Count} x {order.Product}, placed by {order.PlacedBy}";
}
