namespace Mesh.Faults.Records;

/// <summary>An event that a test service records. Its name is the first word of the record's line.</summary>
internal enum RecordedEvent
{
    /// <summary>A handler was called with a request.</summary>
    Start,

    /// <summary>The handler answered or threw.</summary>
    End,

    /// <summary>A key's actor was created.</summary>
    Activate,

    /// <summary>The actor has saved its state, and stops.</summary>
    Deactivate,
}
