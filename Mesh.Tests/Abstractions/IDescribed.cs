using System.ComponentModel;
using Mesh;
using ReadOnlyAttribute = Mesh.ReadOnlyAttribute; // System.ComponentModel has one, too

namespace Elsewhere; // in a namespace of Mesh its own attributes come first

[MeshService("described")]
public interface IDescribed
{
    [ReadOnly]
    [Description("How many there are.")]
    Task<int> Count();
}
