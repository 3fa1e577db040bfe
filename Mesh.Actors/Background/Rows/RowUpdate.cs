using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The facts that a write gives to a row.</summary>
/// <param name="Tries">The attempts.</param>
/// <param name="Due">When the row can be taken again; null parks the row.</param>
internal readonly record struct RowUpdate(MessageTries Tries, DateTimeOffset? Due)
{
    /// <summary>The row's new arguments, which include its error; null to keep them.</summary>
    public byte[]? Body { get; private init; }

    /// <summary>Also replaces the row's error.</summary>
    public RowUpdate WithError(WorkRow row, StoredFailure error) => this with { Body = RowCodec.SetError(row.Encoded.Body, error) };

    /// <summary>Also replaces the row's arguments and envelope, and removes its error.</summary>
    public RowUpdate WithCall(StoredCall call) => this with { Body = call.ToStored().Arguments };
}
