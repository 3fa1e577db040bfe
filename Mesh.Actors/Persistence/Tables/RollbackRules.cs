using Mesh.Capabilities;
using Mesh.Configuration;

namespace Mesh.Persistence;

/// <summary>The rollback rule of each service on a node.</summary>
internal sealed class RollbackRules(IEnumerable<ServiceDefinition> services)
{
    private readonly Dictionary<string, RollbackRule> _rules = services.ToDictionary(
        service => service.Name,
        service => service.OnRollback == OnRollback.Unspecified ? new GuessingRollbackRule() : new RollbackRule(service.OnRollback));

    public RollbackRule Get(string service) => _rules[service];
}
