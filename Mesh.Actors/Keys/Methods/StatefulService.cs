using Mesh.Services;

namespace Mesh.Keys;

/// <summary>Hosts a service with state: the requests of a key run one at a time, and read-only ones interleave with them.</summary>
internal abstract class StatefulService<TContract, TService, TState> : IKeyedService, ITypedHost;
