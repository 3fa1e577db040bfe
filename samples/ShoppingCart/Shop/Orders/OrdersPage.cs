namespace Shop;

/// <summary>Serves the page in <c>wwwroot</c>, which shows new orders live.</summary>
internal static class OrdersPage
{
    public static void UseOrdersPage(this WebApplication app)
    {
        // Without a load balancer, the page itself fails over to other nodes, which requires CORS. Behind a load balancer, omit this.
        var gateways = app.Configuration["Gateways"]?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        app.UseWhen(
            context => context.Request.Path.StartsWithSegments("/mesh/v1/events/orders"),
            orders => orders.UseCors(pages => pages.WithOrigins(gateways)));
        app.UseFileServer();
        app.MapGet("/gateways", () => gateways);
    }
}
