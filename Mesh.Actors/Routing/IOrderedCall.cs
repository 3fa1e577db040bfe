namespace Mesh.Routing;

/// <summary>A call that begins when the earlier calls to its key have ended. Exactly one of its methods is called, and does not throw.</summary>
internal interface IOrderedCall
{
    /// <summary>Makes the call, and answers its sender.</summary>
    ValueTask RunAsync();

    /// <summary>Answers the sender of a call that will not run.</summary>
    void Reject(in RequestResult rejection);
}
