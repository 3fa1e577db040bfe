namespace Mesh.Workflows.Tests;

/// <summary>Refuses a call with a marked argument after its method has run, so that the method has gone on and nothing is stored.</summary>
internal sealed class RejectAfterwards : IMeshFilter
{
    public const string Mark = "reject me";

    public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        await next(call);
        if (call.Arguments is [Mark or Payment { Note: Mark }, ..])
        {
            throw MeshException.Refused("rejected", "The test rejects this call.");
        }
    }
}
