using System.Globalization;

namespace Shop;

/// <summary>The HTTP endpoints for browsers and apps.</summary>
internal static class ShopEndpoints
{
    public static void MapShop(this IEndpointRouteBuilder app)
    {
        var cart = app.MapGroup("/carts/{customer}").AddEndpointFilter(GuardAsync);
        cart.MapGet("/", (string customer, IGrainFactory grains, CancellationToken gone) => grains.GetGrain<ICartGrain>(customer).Show(gone));
        cart.MapPost("/items", (string customer, Item item, IGrainFactory grains, CancellationToken gone) =>
            grains.GetGrain<ICartGrain>(customer).Add(item.Sku, item.Count, gone));
        cart.MapPost("/checkout", (string customer, IGrainFactory grains, CancellationToken gone) =>
            grains.GetGrain<ICartGrain>(customer).CheckOut(gone));
    }

    /// <summary>Limits the requests of each customer, and converts the errors of grains to problem details.</summary>
    private static async ValueTask<object?> GuardAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        try
        {
            var grains = call.HttpContext.RequestServices.GetRequiredService<IGrainFactory>();
            var wait = await grains.GetGrain<IRateLimiterGrain>(call.GetArgument<string>(0)).Take(call.HttpContext.RequestAborted);
            if (wait == TimeSpan.Zero)
            {
                return await next(call);
            }

            var seconds = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            call.HttpContext.Response.Headers.RetryAfter = seconds;
            return Problem(StatusCodes.Status429TooManyRequests, "too-many-requests", $"Try again in {seconds} s.");
        }
        catch (ShopException error)
        {
            return Problem(StatusCodes.Status422UnprocessableEntity, error.Code, error.Message);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            return Problem(StatusCodes.Status503ServiceUnavailable, "unavailable", error.Message);
        }
    }

    private static IResult Problem(int status, string code, string text) =>
        Results.Problem(text, statusCode: status, extensions: new Dictionary<string, object?> { ["code"] = code });

    internal sealed record Item(string Sku, int Count);
}
