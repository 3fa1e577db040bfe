#if IS_NEW
using Mesh;

namespace PreviousRelease;

/// <summary>What an operator does with the service <c>parcels</c>.</summary>
public static class BackgroundRoutes
{
    public static void MapBackground(this WebApplication app)
    {
        app.MapPost("/pause", async (IMeshBackground background) =>
        {
            try
            {
                await background.PauseAsync(PauseTarget.Service("parcels"));
                return "paused";
            }
            catch (MeshException exception)
            {
                return exception.Code;
            }
        });
        app.MapPost("/retry", async (IMeshBackground background) =>
            (await background.ChangeAsync(BackgroundAction.Retry, new() { Name = "parcels", State = BackgroundState.Failed })).Changed);
        app.MapGet("/work/{state}", async (BackgroundState state, IMeshBackground background) =>
            (await background.ListAsync(new() { Name = "parcels", State = state, ErrorText = "new build" })).Items.Count);
    }
}
#endif
