using Mesh.Inspection;
using Mesh.Routing;

namespace Mesh.Administration;

/// <summary>Reads the routing rules that result from replacing some of this node's settings.</summary>
internal interface IRoutingRulesReader
{
    /// <param name="name">Name of the text in error messages.</param>
    /// <param name="hocon">Settings that override this node's own.</param>
    /// <exception cref="CommandFailedException">The settings are invalid; the message lists every fault.</exception>
    RoutingRules Read(string name, string hocon);
}
