using Xunit.Abstractions;
using Xunit.Sdk;

namespace Mesh.Storage.Tests.Support;

/// <summary>A test that is skipped in classes for PostgreSQL if that is not installed.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Mesh.Storage.Tests.Support.StoreFactDiscoverer", "Mesh.Storage.Tests")]
public sealed class StoreFactAttribute : FactAttribute;

/// <summary>Finds the tests, and says which are skipped.</summary>
public sealed class StoreFactDiscoverer(IMessageSink messages) : FactDiscoverer(messages)
{
    protected override IXunitTestCase CreateTestCase(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        SkippedTestCase.Missing(testMethod) is not null
            ? new SkippedTestCase(DiagnosticMessageSink, discoveryOptions.MethodDisplayOrDefault(), discoveryOptions.MethodDisplayOptionsOrDefault(), testMethod)
            : base.CreateTestCase(discoveryOptions, testMethod, factAttribute);
}

/// <summary>A test that is skipped for want of PostgreSQL or PgBouncer.</summary>
public sealed class SkippedTestCase : XunitTestCase
{
    public SkippedTestCase(IMessageSink messages, TestMethodDisplay display, TestMethodDisplayOptions options, ITestMethod method)
        : base(messages, display, options, method)
    {
    }

    [Obsolete("For deserialization only", error: true)]
    public SkippedTestCase()
    {
    }

    /// <summary>Says what a test lacks, or returns null.</summary>
    public static string? Missing(ITestMethod test) =>
        test.TestClass.Class.Name.Contains(".PgBouncer", StringComparison.Ordinal) ? PgBouncer.Missing
        : test.TestClass.Class.Name.Contains(".Postgres", StringComparison.Ordinal) ? PostgresServer.Missing
        : null;

    protected override string? GetSkipReason(IAttributeInfo factAttribute) => Missing(TestMethod);
}
