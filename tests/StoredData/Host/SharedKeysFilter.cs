using Mesh;

namespace StoredData;

/// <summary>The access rule of an application whose staff shares all keys.</summary>
internal sealed class SharedKeysFilter : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);
}
