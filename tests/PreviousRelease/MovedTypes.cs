using Mesh;

namespace PreviousRelease;

/// <summary>Uses the types that were in Mesh.Actors in release 1.2, and are now in Mesh.Abstractions.</summary>
internal static class MovedTypes
{
    public static async Task<string> UseAsync(IMesh mesh, MeshClient client)
    {
        await mesh.Get<IJournal>("moved", new RequestOptions { RequestId = "once" }).Spread(["moved"]);
        var noted = await mesh.ListenAfter<Noted>("moved", after: 0).FirstAsync();
        RequestResult result = await client.SendAsync("unknown", RequestKey.FaultOf("key"), default);
        try
        {
            await mesh.Get<IJournal>("moved").Write("");
            return "no refusal";
        }
        catch (MeshException refusal) when (refusal is { Outcome: Outcome.Refused, Reason: Reason.Unprocessable })
        {
            return $"{noted.Value.Text} {result.Reason} {refusal.Code} {typeof(MeshFormatAttribute).Assembly.GetName().Name}";
        }
    }
}
