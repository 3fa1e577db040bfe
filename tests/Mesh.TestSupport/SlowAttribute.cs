using Xunit.Abstractions;
using Xunit.Sdk;

namespace Mesh.Tests.Support;

/// <summary>Puts a test class, or a whole test project, into the slow tier by giving its tests the trait <c>Category=Slow</c>.</summary>
/// <remarks>
/// The fast tier is defined as all tests without this trait, and methods cannot have the attribute. Each class is therefore in exactly one tier.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly)]
[TraitDiscoverer("Mesh.Tests.Support." + nameof(SlowTraitDiscoverer), "Mesh.TestSupport")]
public sealed class SlowAttribute : Attribute, ITraitAttribute;

/// <summary>Tells xunit which trait <see cref="SlowAttribute"/> stands for.</summary>
public sealed class SlowTraitDiscoverer : ITraitDiscoverer
{
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) => [new("Category", "Slow")];
}
