using Microsoft.AspNetCore.Connections.Features;

namespace Mesh.Gateway.Connections;

/// <summary>
/// Asks callers of a draining node to use another connection, and so another node: with <c>Connection: close</c>, or GOAWAY in HTTP/2.
/// Without it, a request on a keep-alive connection is lost when the port closes.
/// </summary>
internal static class Farewell
{
    internal static void UseFarewell(this WebApplication app)
    {
        var state = app.Services.GetRequiredService<IMeshState>;
        app.Use(next => context =>
        {
            if (state().IsDraining)
            {
                context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
            }

            return next(context);
        });
    }
}
