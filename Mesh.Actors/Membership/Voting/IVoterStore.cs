namespace Mesh.Membership;

/// <summary>Where a node keeps its <see cref="VoterRecord"/>.</summary>
internal interface IVoterStore
{
    /// <summary>Why this node can't store a record, as a sentence; null if it can.</summary>
    string? Fault { get; }

    /// <summary>Returns what is stored; null for nothing.</summary>
    VoterRecord? Read();

    /// <summary>Replaces what is stored.</summary>
    /// <returns>Why it can't be written, as a sentence; null if it was.</returns>
    string? Write(VoterRecord record);
}
