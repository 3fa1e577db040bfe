using System.Security.Cryptography;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Shop.Tests;

/// <summary>Shuffles the tests of a class. To repeat an order, set <c>SHOP_TEST_SEED</c> to the seed in a test's output.</summary>
public sealed class RandomOrder : ITestCaseOrderer
{
    public static int Seed { get; } =
        int.TryParse(Environment.GetEnvironmentVariable("SHOP_TEST_SEED"), out var seed) ? seed : RandomNumberGenerator.GetInt32(1_000_000);

    public IEnumerable<TTestCase> OrderTestCases<TTestCase>(IEnumerable<TTestCase> testCases)
        where TTestCase : ITestCase
    {
        var shuffled = testCases.OrderBy(test => test.DisplayName, StringComparer.Ordinal).ToArray();
        new Random(Seed).Shuffle(shuffled);
        return shuffled;
    }
}
