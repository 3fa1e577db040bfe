namespace Shop;

/// <summary>Serves the page in <c>wwwroot</c>, which shows orders as they come.</summary>
internal static class OrdersPage
{
    public static void UseOrdersPage(this WebApplication app)
    {
        // Behind a load balancer a page has one address, and needs none of this. Without one it turns to the other nodes itself.
        var gateways = app.Configuration["Gateways"]?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        app.UseWhen(
            context => context.Request.Path.StartsWithSegments("/mesh/v1/events/orders"),
            orders => orders.UseCors(pages => pages.WithOrigins(gateways)));
        app.UseFileServer();
        app.MapGet("/gateways", () => gateways);
    }
}
