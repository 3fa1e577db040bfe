namespace Mesh.TypedServices;

/// <summary>An <see cref="OnAttribute{T}"/> of any type.</summary>
internal interface IOnAttribute
{
    Type EventType { get; }

    bool ByRequest { get; }

    string? AllKeysTo { get; }
}
